package com.example.orders;

import org.springframework.http.HttpStatus;
import org.springframework.util.StringUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

import java.util.List;

@RestController
class OrderController {

    record NewOrder(String item, int quantity) {}

    private final OrderService orders;
    private final Warehouse warehouse;

    OrderController(OrderService orders, Warehouse warehouse) {
        this.orders = orders;
        this.warehouse = warehouse;
    }

    @PostMapping("/orders")
    @ResponseStatus(HttpStatus.CREATED)
    OrderPlaced place(@RequestBody NewOrder order) {
        if (!StringUtils.hasText(order.item()) || order.quantity() < 1) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST, "An order needs an item and a positive quantity.");
        }
        return orders.place(order.item(), order.quantity());
    }

    @PostMapping("/orders/{id}/cancel")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void cancel(@PathVariable long id) {
        if (!orders.cancel(id, "requested by the customer")) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "There is no open order " + id + ".");
        }
    }

    @GetMapping("/orders")
    List<OrderService.Order> orders() {
        return orders.latest();
    }

    @GetMapping("/stock")
    List<Warehouse.Stock> stock() {
        return warehouse.stock();
    }
}
